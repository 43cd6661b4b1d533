import { useEffect, useRef, useState } from 'preact/hooks';
import { Problem } from '../components/layout.js';
import { html } from '../core/html.js';
import { loadLibrary } from '../core/libraries.js';

/** @typedef {import('ace-builds').Ace.Editor} AceEditor */

/**
 * @typedef {object} EditorProps
 * @property {string} initial
 * @property {import('ace-builds').Ace.Completion[]} names offered besides keywords
 * @property {(editor: AceEditor) => void} onReady
 * @property {(text: string) => void} onChange
 * @property {() => void} onRun
 */

/**
 * @param {HTMLElement} element
 * @param {{ current: EditorProps }} props
 */
async function createEditor(element, props) {
  await Promise.all([loadLibrary('ace.js'), loadLibrary('ace.css')]);
  const { ace } = window;
  // Otherwise Ace adds inline styles, which the content security policy blocks.
  ace.config.set('useStrictCSP', true);
  await Promise.all([loadLibrary('mode-sql.js'), loadLibrary('ext-language_tools.js')]);
  const editor = ace.edit(element, {
    mode: 'ace/mode/sql',
    value: props.current.initial,
    useWorker: false,
    showPrintMargin: false,
    showFoldWidgets: false,
    highlightActiveLine: false,
    tabSize: 2,
    minLines: 9,
    maxLines: 24,
    placeholder: 'SELECT …',
  });
  /** @type {import('ace-builds').Ace.Completer} */
  const names = { getCompletions: (_editor, _session, _at, _prefix, done) => done(null, props.current.names) };
  const completers = [names, ace.require('ace/ext/language_tools').keyWordCompleter];
  editor.setOptions({ enableBasicAutocompletion: completers, enableLiveAutocompletion: completers });
  editor.renderer.setScrollMargin(10, 10, 0, 0);
  editor.commands.addCommands([
    { name: 'run', bindKey: { win: 'Ctrl-Enter', mac: 'Command-Enter' }, exec: () => props.current.onRun() },
  ]);
  // Tab leaves the editor, so that it is no keyboard trap. Find and its relatives need files that are not shipped.
  for (const name of ['indent', 'outdent', 'find', 'replace', 'showSettingsMenu', 'openCommandPallete', 'gotoline'])
    editor.commands.removeCommand(name);
  element.querySelector('textarea')?.setAttribute('aria-labelledby', 'editor-label');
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
  const [error, setError] = useState(/** @type {Error | undefined} */ (undefined));
  useEffect(() => {
    const created = createEditor(/** @type {HTMLElement} */ (element.current), latest).catch(setError);
    return () => void created.then((editor) => editor?.destroy());
  }, []);
  return html`<${Problem} error=${error} /><div class="editor"><span id="editor-label" hidden>SQL program</span><div ref=${element}></div></div>`;
}
