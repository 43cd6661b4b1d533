// Formats a run's definition. In a job file, every scalar is text.

const PLAIN = /^(?!null$)[\w$./][\w$./ {}*=+-]*(?<! )$/i;

/** Several lines that a literal block preserves. */
const BLOCK = /^(?=\S)(?=.*\n)[\n\t\P{C}]*\S\n?$/u;

/** @param {string} text */
const scalar = (text) => (PLAIN.test(text) ? text : JSON.stringify(text));

/**
 * The text after the colon of a key, or after the dash of an item.
 * @param {unknown} value
 * @param {string} indent
 * @returns {string}
 */
function after(value, indent) {
  if (typeof value === 'string' && BLOCK.test(value))
    return ` |${value.endsWith('\n') ? '' : '-'}\n${value.replace(/\n$/, '').replace(/^(?=.)/gm, indent)}`;
  if (value instanceof Object && Object.keys(value).length) return `\n${toYaml(value, indent)}`;
  return ` ${typeof value === 'string' ? scalar(value) : JSON.stringify(value)}`;
}

/** @param {object} document parsed JSON */
export const toYaml = (document, indent = '') =>
  Object.entries(document)
    .map(([key, value]) => indent + (Array.isArray(document) ? '-' : `${scalar(key)}:`) + after(value, `${indent}  `))
    .join('\n');
