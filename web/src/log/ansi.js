// Turns terminal output into styled pieces of text. Colours map to a palette that is readable on the log's background.

/**
 * @typedef {{ colour?: number, background?: number, bold?: boolean, dim?: boolean, italic?: boolean,
 *   underline?: boolean }} Style
 */
/** @typedef {{ text: string, classes: string }} Piece */

/** Matches a style (group 1), a carriage return, and the sequences and control characters that a log ignores. */
const CONTROL =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it looks for
  /\x1b\[([\d;:]*)m|\x1b\[[0-?]*[ -/]*[@-~]|\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)|\x1b[ -/]*[0-~]|[\0-\x08\x0b-\x1f\x7f]/g;

/** @type {Record<number, Style>} */
const SWITCHES = {
  1: { bold: true },
  2: { dim: true },
  3: { italic: true },
  4: { underline: true },
  22: { bold: false, dim: false },
  23: { italic: false },
  24: { underline: false },
  39: { colour: undefined },
  49: { background: undefined },
};

/**
 * The nearest of the eight basic colours, whose bits are red, green and blue.
 * @param {number[]} rgb
 */
function nearest(rgb) {
  const [least, most] = [Math.min(...rgb), Math.max(...rgb)];
  if (most - least < 40) return most < 128 ? 0 : 7;
  return rgb.reduce((bits, value, at) => (value > (least + most) / 2 ? bits | (1 << at) : bits), 0);
}

/** @param {number} index in the table of 256 colours */
function indexed(index) {
  if (index < 16) return index % 8;
  if (index >= 232) return index < 244 ? 0 : 7;
  return nearest([36, 6, 1].map((step) => (Math.floor((index - 16) / step) % 6) * 51));
}

/**
 * @param {Style} before
 * @param {string} parameters
 */
function restyle(before, parameters) {
  const codes = parameters
    .replaceAll('2::', '2:')
    .replace(/(^|;)4:(\d)/g, (_, start, shape) => start + (shape === '0' ? 24 : 4))
    .split(/[;:]/)
    .map(Number);
  let style = before;
  for (let code = codes.shift(); code !== undefined; code = codes.shift()) {
    const [tens, ones] = [Math.floor(code / 10), code % 10];
    const target = tens === 3 || tens === 9 ? 'colour' : tens === 4 || tens === 10 ? 'background' : '';
    if (code === 0) style = {};
    else if (ones === 8 && tens >= 3 && tens <= 5) {
      const colour = codes.shift() === 5 ? indexed(codes.shift() ?? 0) : nearest(codes.splice(0, 3));
      // 58 is the colour of underlines.
      if (target) style = { ...style, [target]: colour };
    } else style = { ...style, ...(target && ones < 8 ? { [target]: ones } : SWITCHES[code]) };
  }
  return style;
}

/** @param {Style} style */
function classesOf({ colour, background, ...switches }) {
  const names = Object.entries(switches).flatMap(([name, on]) => (on ? [name] : []));
  if (background) names.push(`ansi-${background} inverse`);
  else if (colour !== undefined) names.push(`ansi-${colour}`);
  return names.join(' ');
}

/**
 * Removes the last character, which a spinner is about to overwrite.
 * @param {Piece[]} pieces
 */
function erase(pieces) {
  const last = pieces.pop();
  const text = last?.text.slice(0, -1);
  if (last && text) pieces.push({ ...last, text });
}

/**
 * Parses one line. Text after a carriage return replaces the text before it, as a progress bar intends.
 * @param {string} line
 * @param {Style} start the style at the end of the previous line
 * @returns {{ pieces: Piece[], style: Style }}
 */
export function parseLine(line, start) {
  /** @type {Piece[]} */
  let pieces = [];
  let style = start;
  let returned = false;
  let at = 0;
  /** @param {string} text */
  function add(text) {
    if (!text) return;
    if (returned) pieces = [];
    returned = false;
    pieces.push({ text, classes: classesOf(style) });
  }
  for (const match of line.matchAll(CONTROL)) {
    add(line.slice(at, match.index));
    at = match.index + match[0].length;
    if (match[0] === '\r') returned = true;
    else if (match[0] === '\b') erase(pieces);
    else if (match[1] !== undefined) style = restyle(style, match[1]);
  }
  add(line.slice(at));
  return { pieces, style };
}
