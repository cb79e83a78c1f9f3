// The writes that swarm-drill itself makes after the baseline was recorded. They are in no baseline, so no check may take them for a difference.

/** Returns an id for the write that shows that the workload answers again. */
export const firstResponseId = (attempt: number): string => `first-response-${Date.now()}-${attempt}`;

/** Returns an id for one of the writes that go on through the disaster. */
export const continuousId = (attempt: number): string => `continuous-${Date.now()}-${attempt}`;

/** Returns whether a name has such an id in it: a workload may store each write as a file of that name. */
export const namesOwnWrite = (name: string): boolean => /(first-response|continuous)-\d{13}-\d+/.test(name);

/** Matches the id of any write that a drill makes, also before the backup: checks leave these out. Databases read it, too, and not all know `\d`. */
export const DRILL_WRITE =
  /(first-response|continuous)-[0-9]{13}-[0-9]+|(early|before|late|after)-[0-9a-f]{16}/;

/** The schema of the drill's own table in Postgres, and the beginning of its name in MariaDB and MySQL. */
export const OWN_SCHEMA = 'swarm_drill';

/** The directory of the drill's own records in a volume. */
export const RECORDS_DIRECTORY = '.swarm-drill';
