import {
  acceptCompletion,
  autocompletion,
  type CompletionSource,
  closeBrackets,
  closeBracketsKeymap,
  closeCompletion,
} from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { bracketMatching, HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { setDiagnostics } from '@codemirror/lint';
import { Compartment, EditorState } from '@codemirror/state';
import { drawSelection, EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import type { Table } from '../client/sql.ts';
import { errorOffset } from '../model/queries.ts';
import { type Language, languageSupport } from './languages.ts';

export interface EditorOptions {
  readonly language: Language;
  readonly label: string;
  readonly hint: string;
  /** A dashboard's variables, each with its `$`. They are suggested in every language. */
  readonly variables?: readonly string[];
  onChange(text: string): void;
  onRun(text: string): void;
}

export interface CodeEditor {
  setText(text: string): void;
  setTables(tables: readonly Table[]): Promise<void>;
  /** Underlines the place that the server's message names. */
  setError(message: string | undefined): void;
  destroy(): void;
}

const highlighting = HighlightStyle.define([
  { tag: [tags.keyword, tags.modifier, tags.function(tags.variableName)], class: 'code-keyword' },
  { tag: tags.string, class: 'code-string' },
  { tag: [tags.number, tags.bool, tags.null], class: 'code-number' },
  { tag: [tags.labelName, tags.typeName, tags.special(tags.string)], class: 'code-name' },
  { tag: tags.comment, class: 'muted' },
]);

/** When Chromium replaces coloured text itself, it adds inline styles, which the page's policy forbids. */
function replaceSelection({ inputType, data }: InputEvent, editor: EditorView): boolean {
  if (inputType !== 'insertText' || data === null) return false;
  // The editor learns of a selection by an event, which may not have come yet.
  const { anchorNode, anchorOffset, focusNode, focusOffset, isCollapsed } = getSelection()!;
  if (editor.state.selection.main.empty && !isCollapsed && anchorNode && focusNode)
    editor.dispatch({
      selection: { anchor: editor.posAtDOM(anchorNode, anchorOffset), head: editor.posAtDOM(focusNode, focusOffset) },
    });
  if (editor.state.selection.main.empty && !data.includes('\n')) return false;
  editor.dispatch(editor.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
  return true;
}

/** Suggestions that are still loading would open after the user has left the editor. */
function dropCompletion({ relatedTarget }: FocusEvent, editor: EditorView): void {
  if (!editor.dom.contains(relatedTarget as Node | null)) closeCompletion(editor);
}

export function createEditor(
  parent: HTMLElement,
  { language, label, hint, variables = [], onChange, onRun }: EditorOptions,
): CodeEditor {
  const support = new Compartment();
  const autocomplete: CompletionSource = (context) => {
    const typed = context.matchBefore(/\$\w*/);
    return typed && { from: typed.from, options: variables.map((name) => ({ label: name })) };
  };
  const run = (editor: EditorView) => {
    closeCompletion(editor);
    onRun(editor.state.doc.toString());
    return true;
  };
  const editor = new EditorView({
    parent,
    extensions: [
      EditorView.cspNonce.of(document.querySelector<HTMLElement>('link[nonce]')?.nonce ?? ''),
      EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
      EditorView.lineWrapping,
      EditorView.domEventHandlers({ beforeinput: replaceSelection, blur: dropCompletion }),
      EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange(state.doc.toString())),
      keymap.of([
        { key: 'Mod-Enter', run },
        ...(language === 'sql' ? [] : [{ key: 'Enter', run }]),
        { key: 'Tab', run: acceptCompletion },
        ...closeBracketsKeymap,
        ...defaultKeymap,
        ...historyKeymap,
      ]),
      language === 'sql' ? lineNumbers() : [],
      support.of([]),
      EditorState.languageData.of(() => [{ autocomplete }]),
      [history(), drawSelection(), closeBrackets(), bracketMatching(), autocompletion({ icons: false })],
      [placeholder(hint), syntaxHighlighting(highlighting)],
    ],
  });
  return {
    setText(text) {
      const { doc } = editor.state;
      if (text !== doc.toString()) editor.dispatch({ changes: { from: 0, to: doc.length, insert: text } });
    },
    setTables: async (tables) =>
      editor.dispatch({ effects: support.reconfigure(await languageSupport(language, tables)) }),
    setError(message = '') {
      const text = editor.state.doc.toString();
      const offset = errorOffset(text, message);
      const from = Math.max(0, Math.min(offset ?? 0, text.length - 1));
      const to = from + (/^(\w+|.)/s.exec(text.slice(from))?.[0].length ?? 0);
      editor.dispatch(
        setDiagnostics(editor.state, offset === undefined ? [] : [{ from, to, severity: 'error', message }]),
      );
    },
    destroy: () => editor.destroy(),
  };
}
