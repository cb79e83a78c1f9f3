// What a run of `.ci/full` still has to do.
import { globSync } from 'node:fs';
import { patternsOf, type Project } from '../projects.ts';
import { stepsOf } from '../steps.ts';
import { latestOf, type Result } from './results.ts';

export interface Part {
  readonly project: string;
  /** Its files of tests; for drills, the name of the project. */
  readonly names: readonly string[];
  /** For drills: the commands that must all succeed. */
  readonly commands?: readonly string[];
}

/** @param areas parts of a path or of a project's name; none for everything */
export function listParts(
  projects: Readonly<Record<string, Project>>,
  cwd: string,
  areas: readonly string[],
): Part[] {
  const isInArea = (text: string): boolean => areas.length === 0 || areas.some((area) => text.includes(area));
  const included = Object.entries(projects).flatMap(([name, one]) =>
    'tags' in one && isInArea(name) ? (one.includes ?? []) : [],
  );
  return Object.entries(projects)
    .filter(([project]) => !included.includes(project))
    .map(([project, one]): Part => {
      if (!('files' in one))
        return {
          project,
          names: [project].filter(isInArea),
          commands: stepsOf(project, one).map(({ command }) => command),
        };
      const { include, exclude } = patternsOf(one);
      const files = globSync(include, { cwd, exclude }).sort();
      return { project, names: isInArea(project) ? files : files.filter(isInArea) };
    })
    .filter(({ names }) => names.length > 0);
}

interface Progress {
  readonly results: readonly Result[];
  readonly revision: string;
  /** Whether a pass of an earlier revision counts, and a failure does not. */
  readonly repairs: boolean;
}

export function withoutDone(parts: readonly Part[], { results, revision, repairs }: Progress): Part[] {
  const latest = latestOf(results);
  const isDone = (name: string): boolean =>
    repairs ? latest.get(name)?.passed === true : latest.get(name)?.revision === revision;
  return parts
    .map((part) => ({ ...part, names: part.names.filter((name) => !isDone(name)) }))
    .filter(({ names }) => names.length > 0);
}
