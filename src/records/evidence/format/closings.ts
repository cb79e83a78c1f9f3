// Which findings of a run people have closed. Each is about one drill.

interface Judged {
  readonly drill: string;
  readonly verdict: string;
}

/**
 * @param closings the drill that each statement is about. In ledgers of older versions none is named: then there have to be as many
 * statements as drills that are left
 * @param drills of the run. An inconclusive one is no finding, and a person can still say why it was, and when it recovered
 */
export function listClosed(closings: readonly (string | undefined)[], drills: readonly Judged[]): string[] {
  const failed = failedIn(drills);
  const rest = failed.filter((drill) => !closings.includes(drill));
  const unnamed = closings.filter((drill) => drill === undefined).length;
  const explained = drills.filter(
    ({ drill, verdict }) => verdict === 'inconclusive' && closings.includes(drill),
  );
  return [
    ...(rest.length <= unnamed ? failed : failed.filter((drill) => closings.includes(drill))),
    ...explained.map(({ drill }) => drill),
  ];
}

export const failedIn = (drills: readonly Judged[] = []): string[] =>
  drills.filter(({ verdict }) => verdict === 'not-recovered').map(({ drill }) => drill);
