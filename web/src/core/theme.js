import { Store } from './store.js';

const KEY = 'signalbox-theme';
const system = matchMedia('(prefers-color-scheme: dark)');

export const dark = new Store(false);

function apply() {
  const theme = localStorage.getItem(KEY) ?? (system.matches ? 'dark' : 'light');
  document.documentElement.style.colorScheme = theme;
  dark.set(theme === 'dark');
}

/** Choosing the system's theme follows the system again. */
export function toggleTheme() {
  if (dark.value !== system.matches) localStorage.removeItem(KEY);
  else localStorage.setItem(KEY, dark.value ? 'light' : 'dark');
  apply();
}

system.addEventListener('change', apply);
apply();
