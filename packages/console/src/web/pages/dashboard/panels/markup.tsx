// Markdown and HTML of a stranger. They become Preact's elements from a list of harmless ones, and are never assigned
// to the page as HTML.
import { entryOf } from '@signaldb/dashboards';
import { parseDocument } from 'htmlparser2';
import markdownIt from 'markdown-it';
import { type ComponentChildren, h } from 'preact';
import { anchorOf, hrefOf } from '../data/links.ts';

type Node = ReturnType<typeof parseDocument>['children'][number];

const [charsMax, depthMax] = [100_000, 40];
const markdown = markdownIt({ html: true, linkify: true });

const keptTags = new Set(
  `p div span br hr b strong i em u s del ins mark small sub sup code kbd pre blockquote center ul ol li dl dt dd
   table thead tbody tfoot tr td th caption details summary`.split(/\s+/),
);
/** Their content isn't text for the reader. */
const droppedTags = new Set('script style template head title svg math textarea select noscript'.split(' '));
const loadingTags = new Set('img iframe video audio object embed'.split(' '));
const keptStyles =
  /^(color|background(-color)?|font(-size|-weight|-style|-family)?|text-(align|decoration|transform)|vertical-align|line-height|(max-|min-)?(width|height)|(margin|padding|border)[a-z-]*|display|float|flex[a-z-]*|gap|justify-content|align-items|white-space)$/;

function styleOf({ style = '', align, color, class: classes = '' }: Record<string, string>): Record<string, string> {
  const written = [
    `text-align:${align ?? (classes.includes('text-center') ? 'center' : '')}`,
    `color:${color ?? ''}`,
    ...style.split(';'),
  ];
  const pairs = written.map((one) => one.split(':').map((part) => part.trim().toLowerCase()));
  // Only the functions of colours are allowed, so no value loads anything.
  return Object.fromEntries(
    pairs.filter(
      ([name = '', value]) => value && keptStyles.test(name) && !/[(\\]/.test(value.replace(/(rgb|hsl)a?\(/g, '')),
    ),
  );
}

function elementOf(node: Node, depth: number): ComponentChildren {
  if (node.type === 'text') return node.data;
  if (!('attribs' in node) || droppedTags.has(node.name) || depth > depthMax) return null;
  const { name, attribs } = node;
  const style = styleOf(attribs);
  if (name === 'img' && /^data:image\/(png|gif|jpeg|webp|svg\+xml)[;,]/.test(attribs.src ?? ''))
    return <img src={attribs.src} alt={attribs.alt ?? ''} width={attribs.width} style={style} />;
  if (loadingTags.has(name))
    return (
      <small class="muted" title={`Dashboards load nothing from other sites: ${attribs.src ?? name}`}>
        [{attribs.alt || (name === 'img' ? 'image' : name)}]
      </small>
    );
  const children = node.children.map((child) => elementOf(child, depth + 1));
  const href = name === 'a' ? hrefOf(attribs.href ?? '') : undefined;
  if (href)
    return (
      <a {...anchorOf(href)} style={style}>
        {children}
      </a>
    );
  if (/^h[1-6]$/.test(name))
    return (
      <div class={`heading ${name}`} style={style}>
        {children}
      </div>
    );
  const span = (key: string) => Math.min(100, Number(entryOf(attribs, key))) || undefined;
  const own = {
    style,
    title: name === 'a' && attribs.href ? `SignalDB has no page for this link: ${attribs.href}` : undefined,
    colSpan: span('colspan'),
    rowSpan: span('rowspan'),
    class: attribs.class?.includes('dashboard-header') ? 'heading h2' : undefined,
  };
  return h(keptTags.has(name) ? name : 'span', own, children);
}

/** The elements for Markdown, which may contain HTML, or for HTML alone. */
export function elementsOf(text: string, isHtml: boolean): ComponentChildren {
  const kept = text.slice(0, charsMax);
  return parseDocument(isHtml ? kept : markdown.render(kept)).children.map((node) => elementOf(node, 0));
}
