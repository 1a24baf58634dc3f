import { useState } from 'preact/hooks';
import type { Message, MessagePart } from '../../model/traces/conversation.ts';

/** A long prompt must not push the response out of sight. */
const shownCharsMax = 400;

/** The messages of a call to a language model. Their content is text, also if it has Markdown or HTML. */
export const Conversation = ({ messages }: { messages: readonly Message[] }) => (
  <ol class="conversation" aria-label="Conversation">
    {messages.map(({ role, isOutput, parts }, i) => (
      <li key={i} class={isOutput ? 'card output' : 'card'}>
        <b>{role.slice(0, 100)}</b> {isOutput && <span class="muted">response</span>}
        {parts.map((part, j) => (
          <Part key={j} {...part} />
        ))}
      </li>
    ))}
  </ol>
);

function Part({ title, text }: MessagePart) {
  const [isWhole, setWhole] = useState(text.length <= shownCharsMax);
  return (
    <div>
      {title && <small class="muted">{title.slice(0, 200)}</small>}
      <p class={title ? 'mono' : ''}>{isWhole ? text : `${text.slice(0, shownCharsMax)}…`}</p>
      {!isWhole && (
        <button type="button" class="link" onClick={() => setWhole(true)}>
          Show all {text.length.toLocaleString('en')} characters
        </button>
      )}
    </div>
  );
}
