import { useState } from 'preact/hooks';

/**
 * Whether a query's data was read since the component appeared, and is not from the cache.
 * @param {{ data?: object }} query
 */
export function useFresh({ data }) {
  const [cached] = useState(data);
  return data !== cached;
}
