import { useEffect, useRef, useState } from 'preact/hooks';
import { Problem } from '../components/layout.js';
import { html } from '../core/html.js';
import { loadLibrary } from '../core/libraries.js';
import { connection } from '../core/live.js';
import { useStore } from '../core/store.js';

/** Tab must leave the editor. The other commands need scripts or images that are not shipped. */
const UNWANTED_COMMANDS = /fold|^find|error$|^(indent|outdent|replace|showSettingsMenu|openCommandPal\w+|gotoline)$/i;

/** @typedef {import('ace-builds').Ace.Editor} AceEditor */

/**
 * @typedef {object} EditorProps
 * @property {string} initial
 * @property {(before: string) => import('ace-builds').Ace.Completion[]} complete the names to offer besides keywords
 * @property {(editor: AceEditor) => void} onReady
 * @property {(text: string) => void} onChange
 * @property {() => void} [onRun]
 * @property {'sql' | 'yaml'} [language]
 * @property {string} [label]
 * @property {object} [options] Ace's
 */

/** @param {AceEditor} editor */
const inputOf = (editor) => /** @type {HTMLElement} */ (editor.container.querySelector('textarea'));

/**
 * Ace makes the list a menu in some browsers, and refers to elements that do not exist.
 * @param {any} popup
 * @param {HTMLElement} input
 */
function repairRoles(popup, input) {
  const list = popup.renderer.$textLayer.element;
  list.parentElement.parentElement.removeAttribute('aria-hidden');
  list.setAttribute('role', 'listbox');
  popup.renderer.textarea.hidden = true;
  for (const row of list.children) {
    row.setAttribute('role', 'option');
    row.setAttribute('aria-selected', row.matches('.ace_selected'));
    row.setAttribute('aria-label', row.textContent);
    row.removeAttribute('aria-describedby');
  }
  if (popup.getRow() < 0) for (const each of [list, input]) each.removeAttribute('aria-activedescendant');
}

/**
 * Suggestions appear with none selected, so Enter starts a new line. Tab accepts the first one.
 * @param {AceEditor} editor
 * @param {{ current: EditorProps }} props
 */
function addCompletion(editor, props) {
  const { ace } = window;
  const { keyWordCompleter } = ace.require('ace/ext/language_tools');
  /** @type {import('ace-builds').Ace.Completer} */
  const names = {
    getCompletions(_, session, at, prefix, done) {
      const before = session.getLine(at.row).slice(0, at.column - prefix.length);
      const found = props.current.complete(before);
      if (before.endsWith('.') || props.current.language === 'yaml') return done(null, found);
      keyWordCompleter.getCompletions(editor, session, at, prefix, (/** @type {any} */ _, /** @type {any} */ words) =>
        done(null, [...found, ...words]),
      );
    },
  };
  editor.setOptions({ enableBasicAutocompletion: [names], enableLiveAutocompletion: [names] });
  const completer = ace.require('ace/autocomplete').Autocomplete.for(editor);
  Object.assign(completer, { editor, parentNode: editor.container.parentElement });
  const popup = completer.getPopup();
  popup.renderer.on('afterRender', () => repairRoles(popup, inputOf(editor)));
  completer.keyboardHandler.bindKey('Tab', () => completer.insertMatch(popup.getData(Math.max(0, popup.getRow()))));
  editor.on('change', () => {
    if (!completer.activated) completer.autoSelect = false;
  });
  return completer;
}

/** @type {(language: 'sql' | 'yaml' | 'python', ...extensions: string[]) => Promise<void>} */
export async function loadAce(language, ...extensions) {
  await Promise.all([loadLibrary('ace.js'), loadLibrary('ace.css')]);
  // Otherwise Ace adds inline styles, which the content security policy blocks.
  window.ace.config.set('useStrictCSP', true);
  await Promise.all([`mode-${language}.js`, ...extensions].map(loadLibrary));
}

/**
 * @param {HTMLElement} element
 * @param {{ current: EditorProps }} props
 */
async function createEditor(element, props) {
  const { language = 'sql', options } = props.current;
  await loadAce(language, 'ext-language_tools.js');
  const editor = window.ace.edit(element, {
    // Before the mode, which would start its worker.
    useWorker: false,
    mode: `ace/mode/${language}`,
    value: props.current.initial,
    showPrintMargin: false,
    showFoldWidgets: false,
    highlightActiveLine: false,
    tabSize: 2,
    minLines: 9,
    maxLines: 24,
    placeholder: 'SELECT …',
    ...options,
  });
  const completer = addCompletion(editor, props);
  editor.renderer.setScrollMargin(10, 10, 0, 0);
  function exec() {
    if (completer.activated) completer.detach();
    props.current.onRun?.();
  }
  editor.commands.addCommand({ name: 'run', bindKey: { win: 'Ctrl-Enter', mac: 'Command-Enter|Ctrl-Enter' }, exec });
  for (const name of Object.keys(editor.commands.byName))
    if (UNWANTED_COMMANDS.test(name)) editor.commands.removeCommand(name);
  inputOf(editor).setAttribute('aria-labelledby', 'editor-label');
  editor.on('change', () => props.current.onChange(editor.getValue()));
  editor.navigateFileEnd();
  editor.focus();
  props.current.onReady(editor);
  return editor;
}

/** @param {EditorProps} props */
export function Editor(props) {
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  const latest = useRef(props);
  latest.current = props;
  const created = useRef(/** @type {Promise<AceEditor | undefined>} */ (Promise.resolve(undefined)));
  const [error, setError] = useState(/** @type {Error | undefined} */ (undefined));
  const { state } = useStore(connection);
  // If the server was down, the editor is loaded when it is back.
  // biome-ignore lint/correctness/useExhaustiveDependencies: see above
  useEffect(() => {
    setError(undefined);
    const target = /** @type {HTMLElement} */ (element.current);
    created.current = created.current.then(
      (editor) => editor ?? createEditor(target, latest).catch((thrown) => void setError(thrown)),
    );
  }, [state]);
  useEffect(() => () => void created.current.then((editor) => editor?.destroy()), []);
  return html`<${Problem} error=${error} />
    <div class="editor"><span id="editor-label" hidden>${props.label ?? 'SQL program'}</span><div ref=${element}></div></div>`;
}
