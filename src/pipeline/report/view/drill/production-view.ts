// The comparison with production, for the page and the terminal: the verdict's basis, the manifests, the findings and other images.
import type { Report } from '../../schema.ts';
import { isAboutProduction, listFindings } from './findings-view.ts';

/** Null if there was no manifest. */
export function buildProduction({ checks, production }: Report) {
  const rows = listFindings(checks.filter(isAboutProduction));
  const manifests = production?.manifests ?? [];
  if (rows.length === 0 && manifests.length === 0) return null;
  return {
    rows,
    manifests,
    results: checks
      .filter((one) => isAboutProduction(one) && (one.result === 'pass' || !one.findings))
      .map(({ subject = '', detail, result }) => ({ subject, detail, isOpen: result === 'unproven' })),
    images: (production?.otherImages ?? []).map((one) => ({
      text: `service ${one.service} ran a different image in the drill than in production (${shortId(one.lab)} instead of ${shortId(one.production)}). This does not affect the verdict.`,
      advice:
        'To test the same image, pin it by digest in the compose file, and make sure that the drill can pull it.',
    })),
  };
}

const shortId = (id: string): string => id.replace('sha256:', '').slice(0, 12);
