// Up to 0.5.0, the name of a failure's drill kept only the ASCII letters and digits of its restore target, or else was `data`.

const toAsciiPart = (target: string): string =>
  target
    .toLowerCase()
    .match(/[a-z0-9]+/g)
    ?.join('-') ?? 'data';

/**
 * Returns the last part of each target's drill name. A repeated one got its position, even if another target had that name.
 * @param targets in the order of their drills
 */
export function listReleasedParts(targets: readonly string[]): string[] {
  const parts = targets.map(toAsciiPart);
  return parts.map((part, index) => (parts.indexOf(part) < index ? `${part}-${index + 1}` : part));
}
