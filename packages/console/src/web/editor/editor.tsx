import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Table } from '../client/sql.ts';
import type { CodeEditor, EditorOptions } from './code-mirror.ts';

interface EditorProps extends EditorOptions {
  readonly value: string;
  readonly error: string | undefined;
  readonly tables?: readonly Table[] | undefined;
}

/** An editor for a query. CodeMirror is loaded when the first one is shown. */
export function Editor(props: EditorProps) {
  const holder = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [editor, setEditor] = useState<CodeEditor>();
  useEffect(() => {
    let created: CodeEditor | undefined;
    void import('./code-mirror.ts').then(({ createEditor }) => {
      if (!holder.current) return;
      created = createEditor(holder.current, {
        ...props,
        onChange: (text) => latest.current.onChange(text),
        onRun: (text) => latest.current.onRun(text),
      });
      setEditor(created);
    });
    return () => created?.destroy();
  }, []);
  useLayoutEffect(() => editor?.setText(props.value), [editor, props.value]);
  useEffect(() => void editor?.setTables(props.tables ?? []), [editor, props.tables]);
  useEffect(() => editor?.setError(props.error), [editor, props.error]);
  return <div ref={holder} class={`editor ${props.language}`} />;
}
