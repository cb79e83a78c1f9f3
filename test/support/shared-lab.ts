// Global set-up of a project that shares a lab: opens it for all its files, and passes it to their workers.
import type { TestProject } from 'vitest/node';
import { mysqlImage, workloadImages } from '../../fixtures/images/recipes.ts';
import type { LabFacts } from '../../src/lab/lab.ts';
import { openLab } from '../../src/lab/open.ts';
import { ENGINE_VERSIONS } from '../../src/support/engine-version.ts';
import { describeError } from '../../src/support/errors.ts';

declare module 'vitest' {
  export interface ProvidedContext {
    lab: LabFacts;
  }
}

/** Returns the tear-down. The first run builds each image for minutes, so the lab has only those that the selected files need. */
export default async function shareLab(project: TestProject): Promise<() => Promise<void>> {
  const selected = project.vitest.state.getPaths();
  const runs = (...areas: string[]): boolean =>
    selected.some((file) => areas.some((area) => file.includes(`/test/${area}`)));
  const lab = await openLab({
    images: [...workloadImages, ...(runs('methods/mariadb/') ? [mysqlImage] : [])],
    engineVersions: runs('scenarios/versions', 'facts/') ? ENGINE_VERSIONS : [],
    progress: (doing) => console.error(`lab: ${doing}`),
  }).catch((cause: unknown) => {
    throw new Error(describeError(cause), { cause });
  });
  project.provide('lab', lab);
  return async () => lab[Symbol.asyncDispose]();
}
