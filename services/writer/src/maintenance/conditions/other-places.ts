// Where a row may have an attribute's key besides the attribute itself. A condition on the attribute doesn't see these.
import type { Attribute } from './attribute-test.ts';

export interface OtherPlace {
  /** For a message. */
  readonly place: string;
  /** The attribute with the same key in this place. */
  move(attribute: Attribute): Attribute;
}

/** The columns whose items have attributes of their own. */
const itemColumns = ['events', 'links', 'exemplars'];

/** The members of the maps in an overflow column: `user: {id: 42}` gives the key `user.id`. */
const membersSql = (overflow: string): string =>
  `flatten([[{key: parent.key || '.' || child.key, value: child.value::VARCHAR}
    FOR child IN from_json(json_extract(parent.value, '$.kvlistValue.values'), '[{"key":"VARCHAR","value":"JSON"}]')]
    FOR parent IN ${overflow} IF starts_with(parent.value, '{"kvlistValue"')])`;

/** @param hasList whether the table has a column of this name that may be a list */
export function otherPlaces(hasList: (name: string) => boolean): OtherPlace[] {
  const placeOf = (place: string, listSql: (attribute: Attribute) => string): OtherPlace => ({
    place,
    move: (attribute) => ({ ...attribute, column: undefined, kind: undefined, overflow: listSql(attribute) }),
  });
  return [
    placeOf('a map in an overflow column', ({ overflow }) => membersSql(overflow)),
    ...itemColumns
      .filter(hasList)
      .map((column) => placeOf(`the column ${column}`, () => `flatten([item.attributes FOR item IN ${column}])`)),
  ];
}
