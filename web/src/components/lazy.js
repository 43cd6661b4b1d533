import { useLayoutEffect, useState } from 'preact/hooks';
import { html } from '../core/html.js';
import { sleep } from '../core/store.js';
import { loaded } from './layout.js';

const RETRY_MS = 2000;

/**
 * A component whose script is loaded when it is first shown.
 * @param {() => Promise<unknown>} load imports a module, and returns its component
 */
export function lazy(load) {
  /** @type {unknown} */
  let component;
  /** @param {object} props */
  return function Lazy(props) {
    const [outcome, setOutcome] = useState({});
    useLayoutEffect(() => {
      let shown = true;
      (async () => {
        while (shown && !component) {
          try {
            component = await load();
          } catch {
            setOutcome({ error: { message: 'A part of this page could not be loaded. If this persists, reload it.' } });
            await sleep(RETRY_MS);
          }
        }
        setOutcome({});
      })();
      return () => {
        shown = false;
      };
    }, []);
    return loaded({ ...outcome, data: component }, (found) => html`<${found} ...${props} />`);
  };
}
