// The commands that run the projects of one time.
import { type Project, PROJECTS, projectsAt, type Time } from './projects.ts';

export interface Step {
  readonly name: string;
  /** Words without blanks or quotes, separated by blanks. */
  readonly command: string;
}

export function stepsAt(time: Time): Step[] {
  // As a newcomer types it.
  if (time === 'quick') return [{ name: 'tests', command: 'npm test' }];
  return projectsAt(time).flatMap((name) => stepsOf(name, PROJECTS[name] as Project));
}

export function stepsOf(name: string, project: Project): Step[] {
  if ('tags' in project)
    return [
      { name, command: `npm run drill -- ${project.tags.map((tag) => `--tag ${tag}`).join(' ')}` },
      ...(project.afterwards ?? []).map((command) => ({ name: `reports of ${name}`, command })),
    ];
  return [{ name, command: `npm test -- --project ${name}` }];
}
