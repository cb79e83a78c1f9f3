// The words of the check for files that a tar may have put one folder too deep.
import { defineFindings } from '../../../../model/finding.ts';

interface Nested {
  readonly subject: string;
  /** Its path in the backup. */
  readonly archive: string;
  readonly directory: string;
  readonly isBindMount: boolean;
}

export const found = defineFindings({
  'archive-possibly-nested': ({ subject, archive, directory, isBindMount }: Nested) => {
    const mount = isBindMount ? 'bind mount' : 'volume';
    return {
      text: `the restored files of ${subject} may be one directory too deep. Everything in the archive ${archive} is inside one directory, so the files were restored to <${mount}>/${directory}/`,
      advice: [
        `In production, run \`ls\` at the top of this ${mount}, and then edit the restore target in the drill file:`,
        `(a) If \`ls\` shows only the directory \`${directory}/\`, the restore is correct. Silence this message with a trailing slash: \`{ files: ${archive}/ }\`.`,
        `(b) If \`ls\` shows the data itself, the restore is too deep. Fix it with \`{ files: ${archive}/${directory} }\``,
      ],
    };
  },
});

export const nameCheck = (name: string): string => `${name}: the files are where the application looks`;

export const DOES_NOT_PROVE = 'that the application reads them';
