// Names of tables and folders whose contents an application makes again, or throws away by itself.

const WORDS =
  /^(?:\w*session|(?!filecache)\w*cache|\w*thumb(?:nail)?|preview|(?:audit|change|access|event)?log|logging|activity|activitie|audit|queue|job|\w*token|\w*migration|lock|temp|tmp|statistic)s?$/;

/** Nextcloud's `filecache` lists its users' files. This is a guess: it never decides what is restored, and makes no drill green. */
export const comesAndGoes = (name: string): boolean =>
  name
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .split(/[^a-z]+/)
    .some((word) => WORDS.test(word));
