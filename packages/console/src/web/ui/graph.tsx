import { type Edge, graphColumns } from '../model/graph-layout.ts';
import { Dot } from './panel.tsx';

export interface GraphNode {
  readonly id: string;
  readonly title: string;
  readonly note: string;
  readonly color: string;
  readonly isFailing?: boolean;
  readonly href?: string;
}

export interface GraphEdge extends Edge {
  readonly label: string;
  readonly isFailing?: boolean;
}

const [nodeWidth, nodeHeight, columnWidth, rowHeight] = [168, 48, 256, 68];

/** Boxes with arrows between them, from left to right. */
export function Graph({
  label,
  nodes,
  edges,
}: {
  label: string;
  nodes: readonly GraphNode[];
  edges: readonly GraphEdge[];
}) {
  const ids = new Set(nodes.map(({ id }) => id));
  const shown = edges.filter(({ from, to }) => from !== to && ids.has(from) && ids.has(to));
  const columns = graphColumns([...ids], shown);
  const rows = Math.max(1, ...columns.map(({ length }) => length));
  const places = new Map(
    columns.flatMap((column, x) =>
      column.map((id, y) => [id, { x: x * columnWidth, y: (y + (rows - column.length) / 2) * rowHeight }] as const),
    ),
  );
  const width = (columns.length - 1) * columnWidth + nodeWidth;
  const height = (rows - 1) * rowHeight + nodeHeight;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex lint/a11y/useSemanticElements: the keyboard has to scroll it
    <div class="graph" role="group" tabIndex={0} aria-label={label}>
      <div style={{ width: `${width}px`, height: `${height}px` }}>
        <svg width={width} height={height} role="img">
          <title>
            {shown.map(({ from, to, label }) => `${from} to ${to}: ${label}`).join('\n') || 'No connections'}
          </title>
          {shown.map(({ from, to, label, isFailing }) => {
            const [a, b] = [places.get(from)!, places.get(to)!];
            const [x1, y1, x2, y2] = [a.x + nodeWidth, a.y + nodeHeight / 2, b.x - 2, b.y + nodeHeight / 2];
            const bend = (columnWidth - nodeWidth) / 2;
            // An edge that skips a column bends at its end.
            const turn = Math.max(x1, x2 - 2 * bend);
            return (
              <g key={`${from}\n${to}`} class={isFailing ? 'failing' : ''}>
                <path d={`M${x1} ${y1}H${turn}C${turn + bend} ${y1} ${x2 - bend} ${y2} ${x2} ${y2}m-6 -4l6 4l-6 4`} />
                <title>{`${from} to ${to}: ${label}`}</title>
              </g>
            );
          })}
        </svg>
        {nodes.map(({ id, title, note, color, isFailing, href }) => {
          const { x, y } = places.get(id)!;
          return (
            <a
              key={id}
              href={href}
              title={`${title}: ${note}`}
              class={`node ${isFailing ? 'failing' : ''}`}
              style={{ left: `${x}px`, top: `${y}px`, width: `${nodeWidth}px`, height: `${nodeHeight}px` }}
            >
              <span class="service">
                <Dot color={color} />
                <b class="clip">{title}</b>
              </span>
              <small class="clip">{note}</small>
            </a>
          );
        })}
      </div>
    </div>
  );
}
