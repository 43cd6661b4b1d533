// Loads the libraries that only some pages need.
import { assets } from './router.js';

/** @type {Map<string, Promise<unknown>>} */
const loads = new Map();

/** @param {string} name a script or stylesheet in `lib` */
export function loadLibrary(name) {
  let load = loads.get(name);
  if (!load) {
    const url = new URL(`lib/${name}`, assets).href;
    const element = name.endsWith('.css')
      ? Object.assign(document.createElement('link'), { rel: 'stylesheet', href: url })
      : Object.assign(document.createElement('script'), { src: url });
    load = new Promise((resolve, reject) => {
      element.onload = resolve;
      element.onerror = () => {
        loads.delete(name);
        element.remove();
        reject(new Error(`${name} could not be loaded.`));
      };
    });
    loads.set(name, load);
    // Before our own stylesheets, which override the library's.
    document.head.prepend(element);
  }
  return load;
}
