// An index, view, routine, grant or other schema object, before it is known which database a drill connects to.

export interface Definition {
  /** Empty for what belongs to the server, such as a role. */
  readonly database: string;
  /** The start of its name: `index orders_day of`, `view`, `role app`. */
  readonly label: string;
  /** The rest, which is qualified like a table: `public.orders`. Empty for what belongs to the server. */
  readonly object: string;
  readonly hash: string;
}

/** Returns the name under which `Counted` has it. @param qualify returns the name of a table of its database */
export const nameOfDefinition = (
  { label, object }: Definition,
  qualify: (table: string) => string,
): string => (object === '' ? label : `${label} ${qualify(object)}`);
