import type { DataFrame } from '@grafana/data';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { download } from '../../client/download.ts';
import { isPagePartial } from '../../client/partial.ts';
import { formatCount, formatTime } from '../../model/format.ts';
import { Button } from '../../ui/controls.tsx';
import { clipped, DataTable } from '../../ui/lists.tsx';
import { Panel } from '../../ui/panel.tsx';
import { csvOf, plainText, sheetOf } from './data/sheet.ts';

const [columnsMax, cellCharsMax] = [100, 1000];

/** A panel's data after its transformations, as a table and as CSV. */
export function DataDialog({
  title,
  frames,
  onClose,
}: {
  title: string;
  frames: readonly DataFrame[];
  onClose(): void;
}) {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => ref.current!.showModal(), []);
  const sheet = useMemo(() => sheetOf(frames), [frames]);
  const columns = sheet.columns.slice(0, columnsMax).map(({ name, type }, i) => ({
    title: name,
    isNumber: type === 'number',
    cell(row: readonly unknown[]) {
      const text = plainText(row[i], type);
      if (type === 'time' && typeof row[i] === 'number' && text.endsWith('Z')) return formatTime(row[i]);
      return type === 'number' ? text : clipped(text.slice(0, cellCharsMax));
    },
  }));
  const rest = sheet.columns.length > columnsMax ? `. Only the CSV has all ${sheet.columns.length} columns` : '';
  const actions = (
    <>
      <Button
        icon="download"
        onClick={() =>
          download(
            `${title || 'panel'}${isPagePartial() ? '-incomplete' : ''}.csv`,
            new Blob([csvOf(sheet)], { type: 'text/csv' }),
          )
        }
      >
        CSV
      </Button>
      <Button kind="quiet" icon="close" label="Close" onClick={() => ref.current!.close()} />
    </>
  );
  return (
    <dialog ref={ref} class="board-data" aria-label={`Data of ${title || 'the panel'}`} onClose={onClose}>
      <Panel title={title || 'Data'} note={formatCount(sheet.rows.length, 'row') + rest} class="fill" actions={actions}>
        <DataTable label={`Rows of ${title}`} columns={columns} rows={sheet.rows} />
      </Panel>
    </dialog>
  );
}
