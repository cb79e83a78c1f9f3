// The words for data that the application has changed after the recovery.
import { defineFindings } from '../../../../../model/finding.ts';
import { yamlLine } from '../../../../../support/yaml.ts';
import { listNames } from '../../compare/wording.ts';
import type { Suspects } from './suspects.ts';

type Changed = Suspects & { subject: string };

const declare = ({ paths }: Changed): string =>
  `If the application is meant to do that, add \`${yamlLine({ rewrites: paths })}\` to the drill`;

export const found = defineFindings({
  'data-destroyed': (changed: Changed) => ({
    text: `${changed.subject} lost data when the application started again (missing or emptied: ${listNames(changed)})`,
    advice: declare(changed),
  }),
  'data-rewritten': (changed: Changed) => ({
    text: `${changed.subject} may have lost data when the application started again (changed or removed: ${listNames(changed)})`,
    advice: declare(changed),
  }),
});
