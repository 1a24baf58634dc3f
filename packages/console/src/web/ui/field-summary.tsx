import { withBreaks } from './panel.tsx';

/** The heading of a field's values. Long names differ at their ends, so they wrap after a dot or an underscore. */
export const FieldSummary = ({ name }: { name: string }) => (
  <summary class="field">{withBreaks(name.slice(0, 200))}</summary>
);
