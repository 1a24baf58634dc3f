// Stars and recent dashboards. The browser keeps them, for each account and tenant.
import { session, tenant } from '../client/http.ts';
import { select } from '../client/view.ts';
import { Button } from './controls.tsx';

const lengthsMax = { starred: 1000, recent: 5 };
type List = keyof typeof lengthsMax;

const keyOf = (list: List): string => `signaldb.${list}.${tenant()}/${session?.account?.name}`;

/** The latest comes first. */
export const uidsIn = (list: List): string[] => localStorage.getItem(keyOf(list))?.split(' ') ?? [];

function put(list: List, uid: string, isIn: boolean): void {
  const others = uidsIn(list).filter((other) => other !== uid);
  localStorage.setItem(keyOf(list), (isIn ? [uid, ...others] : others).slice(0, lengthsMax[list]).join(' '));
}

/** Records that the user has opened a dashboard. */
export const addRecent = (uid: string): void => put('recent', uid, true);

/** Switches a dashboard's star. */
export function Star({ uid, title }: { uid: string; title: string }) {
  const isStarred = uidsIn('starred').includes(uid);
  function toggle(): void {
    put('starred', uid, !isStarred);
    select({});
  }
  return <Button kind="quiet" icon="star" label={`Star ${title}`} isPressed={isStarred} onClick={toggle} />;
}
