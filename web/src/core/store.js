import { useEffect, useReducer } from 'preact/hooks';

/**
 * A value that components can subscribe to.
 * @template T
 */
export class Store {
  /** @type {Set<(value: T) => void>} */
  #listeners = new Set();

  /** @param {T} value */
  constructor(value) {
    this.value = value;
  }

  /** @param {T} value */
  set(value) {
    this.value = value;
    for (const listener of [...this.#listeners]) listener(value);
  }

  /** @param {Partial<T>} fields */
  update(fields) {
    this.set({ ...this.value, ...fields });
  }

  /** @param {(value: T) => void} listener */
  subscribe(listener) {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}

/**
 * @template T
 * @param {Store<T>} store
 */
export function useStore(store) {
  const [, render] = useReducer((/** @type {number} */ count, /** @type {unknown} */ _) => count + 1, 0);
  const { value } = store;
  useEffect(() => {
    if (store.value !== value) render(0);
    return store.subscribe(render);
  }, [store, value]);
  return value;
}

/** @param {number} ms */
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
