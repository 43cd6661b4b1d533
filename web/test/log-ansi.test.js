import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseLine } from '../src/log/ansi.js';

/** Such as `plain|ansi-1:red`. */
const shown = (line, start = {}) =>
  parseLine(line, start)
    .pieces.map(({ text, classes }) => (classes ? `${classes}:${text}` : text))
    .join('|');

const CASES = {
  'markup and tabs stay text': ['<b>\ta &amp; b', '<b>\ta &amp; b'],
  'a colour lasts until its reset': ['a\x1b[31mb\x1b[0mc\x1b[92md\x1b[me', 'a|ansi-1:b|c|ansi-2:d|e'],
  'attributes end separately': [
    '\x1b[1;4;34ma\x1b[22mb\x1b[39mc\x1b[24md',
    'bold underline ansi-4:a|underline ansi-4:b|underline:c|d',
  ],
  'a background is drawn inverse': ['\x1b[41;37ma\x1b[49mb', 'ansi-1 inverse:a|ansi-7:b'],
  '256 colours map to the palette': ['\x1b[38;5;196ma\x1b[38;5;12mb\x1b[38;5;250mc', 'ansi-1:a|ansi-4:b|ansi-7:c'],
  'true colours map to the palette': ['\x1b[38;2;0;200;0;1ma\x1b[0;38:2::250:240:0mb', 'bold ansi-2:a|ansi-3:b'],
  'the colour of underlines is ignored': ['\x1b[58;5;31ma', 'a'],
  'a curly underline is an underline': ['\x1b[1;4:3ma\x1b[4:0mb', 'bold underline:a|bold:b'],
  'a progress bar shows its last state': ['10%\r50%\r\x1b[K100%', '100%'],
  'a final carriage return erases nothing': ['done\r', 'done'],
  'a backspace erases a character': ['\bwait |\b/\b-\bdone', 'wait |done'],
  'cursor movements and bells are dropped': ['\x1b[?25l\x1b[2Aa\x07\x1b(Bb', 'a|b'],
  'a hyperlink is only its text': ['\x1b]8;;https://example.org\x1b\\docs\x1b]8;;\x07', 'docs'],
  'an escape at the end is dropped': ['a\x1b', 'a'],
};
for (const [name, [line, expected]] of Object.entries(CASES)) test(name, () => assert.equal(shown(line), expected));

test('a style continues in the next line', () => {
  assert.equal(shown('b', parseLine('\x1b[33ma', {}).style), 'ansi-3:b');
});
