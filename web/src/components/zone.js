// The time zone in which the user sees times.
import { useEffect, useState } from 'preact/hooks';
import { dateTime, setDisplayZone, zoneName } from '../core/format.js';
import { html } from '../core/html.js';
import { now } from '../core/live.js';
import { Store, useStore } from '../core/store.js';
import { Button, DialogForm, openDialog } from './dialog.js';
import { Field } from './fields.js';

const KEY = 'signalbox-zone';
const BROWSER_KEY = 'signalbox-browser-zone';
/** The browser's zone is looked up after the page has appeared, because the first use of Intl is slow. */
const LOOKUP_DELAY_MS = 1000;

/** Chromium lists only the former names of these. */
const RENAMED = ['America/Nuuk', 'Asia/Ho_Chi_Minh', 'Asia/Kathmandu', 'Asia/Kolkata', 'Asia/Yangon', 'Europe/Kyiv'];

/** Empty for the browser's zone. */
export const zone = new Store(localStorage.getItem(KEY) ?? '');
setDisplayZone(zone.value);
zone.subscribe(setDisplayZone);
addEventListener('storage', ({ key, newValue }) => key === KEY && zone.set(newValue ?? ''));

function ZoneForm() {
  const [name, setName] = useState(zone.value);
  const zones = [...Intl.supportedValuesOf('timeZone'), ...RENAMED].sort();
  const options = [['', `The browser's (${zoneName('')})`], ...new Set(['UTC', ...zones])];
  async function save() {
    localStorage.setItem(KEY, name);
    zone.set(name);
  }
  return html`<${DialogForm} title="Time zone" action="Save" onSubmit=${save}>
    <${Field} label="Show times in" value=${name} options=${options} onValue=${setName}
      help="It is ${dateTime(now(), zoneName(name)).slice(0, 16)} there. Schedules keep their own zones." />
  <//>`;
}

export function ZoneButton() {
  const [browser, setBrowser] = useState(localStorage.getItem(BROWSER_KEY) ?? 'Local time');
  const name = useStore(zone) || browser;
  useEffect(() => {
    const timer = setTimeout(() => {
      localStorage.setItem(BROWSER_KEY, zoneName(''));
      setBrowser(zoneName(''));
    }, LOOKUP_DELAY_MS);
    return () => clearTimeout(timer);
  }, []);
  const label = name.replaceAll('_', ' ');
  return html`<${Button} icon="clock" kind="zone" aria-label="Time zone: ${label}" title="Times are in ${label}"
    onClick=${() => openDialog(html`<${ZoneForm} />`)}><span>${label.split('/').at(-1)}</span><//>`;
}
