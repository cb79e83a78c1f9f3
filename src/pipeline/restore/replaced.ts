// Another version of a database server than the compose file names: what it loads or refuses may say nothing about the user's own.
import { parseImageName } from '../../lab/named/name.ts';
import { isSubstituted, standInFor } from '../../lab/named/stand-ins.ts';
import type { ImageFact } from '../../lab/lab.ts';
import { type DrillError, labFailure } from '../../support/errors.ts';
import { databaseOfKind, kindOfImage } from '../../databases/recognise.ts';
import { found } from './wording/dumps.ts';

/** What servers and clients say of a dump that a later version wrote, or one with modules, extensions and locales. */
const NEEDS_OTHER =
  /RDB format version|unsupported version|Unknown collation|unrecognized data block type|no matching module type|invalid (?:LC_\w+ )?locale name|extension \S+ is not available|could not open extension control file/;

/** @param image as the compose file names it @param images of the lab @param head first bytes of the dump */
export function judgeOf(image: string, images: readonly ImageFact[], head: Buffer) {
  const name = parseImageName(image);
  const { software } = standInFor(name) ?? {};
  if (software === undefined || !isSubstituted(image, images))
    return { replaced: undefined, unproven: undefined, explain: (error: DrillError) => error };
  const replaced = { image, software };
  const { versionIn, versionNumbers: numbers = 2 } = databaseOfKind(kindOfImage(image))?.dumps ?? {};
  const written = versionIn?.(head) ?? '';
  const isNewerThan = (other: string): boolean => isLater(written, other, numbers);
  return {
    /** What runs in place of the image; undefined if the lab has the image. */
    replaced,
    /** Why a load without an error does not prove that the user's server takes the dump. */
    unproven: isNewerThan(name.tag)
      ? found('dump-newer-than-image', { ...replaced, dumpVersion: written })
      : undefined,
    /** Returns an error of the lab for a refusal that is due to the other version. */
    explain: (error: DrillError): DrillError =>
      error.blame === 'finding' && (NEEDS_OTHER.test(error.message) || isNewerThan(software))
        ? labFailure(
            `${error.message}; possible cause: the lab could not pull the image ${image}, and used its own substitute image with ${software}`,
            {
              code: error.code,
              output: error.output ?? '',
              isOwnOutput: error.isOwnOutput,
              hint: 'Give the lab the database image that production runs: write it to a file with `docker save`, and list the file under `images:` in the drill.',
            },
          )
        : error,
  };
}

/** Compares as far as both have numbers: a tag may be `15`, `11.4-noble` or `latest`. */
function isLater(written: string, other: string, numbers: number): boolean {
  const [first = [], second = []] = [written, other].map((text) =>
    (/\d+(?:\.\d+)*/.exec(text)?.[0] ?? '').split('.').filter(Boolean).slice(0, numbers).map(Number),
  );
  const at = first.findIndex((number, index) => number !== (second[index] ?? number));
  return at >= 0 && (first[at] ?? 0) > (second[at] ?? 0);
}
