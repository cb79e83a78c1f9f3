// Runs drills when vitest runs their files, and gives vitest a module of tests in place of each file. Vitest asks for the module when it begins
// with the file, and waits for it as long as the drill takes.
import { relative } from 'node:path';
import type { Plugin } from 'vitest/config';
import type { Reporter, TestProject } from 'vitest/node';
import { DRILL_SUFFIX, toDrillFile } from '../drill/file-name.ts';
import { StartedDrills } from './started-drills.ts';
import { writeTests, writeUnknownTests } from './write-tests.ts';

export function drillTests(): Plugin {
  let root = process.cwd();
  /** Of the run that vitest is making. */
  let files: readonly string[] = [];
  let started: StartedDrills | undefined;
  return {
    name: 'swarm-drill',
    enforce: 'pre',
    configureVitest(context) {
      const { vitest, project } = context;
      root = project.config.root;
      keepOutOfCache(context);
      const reporter: Reporter = {
        onTestRunStart(specifications) {
          files = specifications.filter((one) => one.project === project).map((one) => one.moduleId);
          forgetModules(project, files);
        },
        async onTestRunEnd() {
          await started?.ended;
          started = undefined;
          files = [];
        },
      };
      vitest.config.reporters.push(reporter);
      vitest.onCancel(() => started?.stop());
      vitest.onClose(async () => {
        started?.stop();
        await started?.ended;
      });
    },
    async load(id) {
      const file = withoutQuery(id);
      if (!DRILL_SUFFIX.test(file)) return undefined;
      // `vitest list` and editors ask which tests there are, and only the drill knows.
      if (!files.includes(file)) return { code: writeUnknownTests(toDrillFile(file).name), map: null };
      // Only now: drills are measured, and other tests may have been running.
      started ??= new StartedDrills(files, root);
      const reports = await started.reportsOf(file);
      if (!reports)
        throw new Error(
          `${relative(process.cwd(), file)}: swarm-drill ended without a result; see its output`,
        );
      return { code: writeTests(file, reports), map: null };
    },
  };
}

type Define = (key: (module: { readonly id: string }) => false | undefined) => void;

/** Vitest keeps modules from one run to the next: these have the results of one run. Vitest 4 has another name for it, and no such cache before 4.0.11. */
function keepOutOfCache(context: {
  readonly defineCacheKeyGenerator?: Define;
  readonly experimental_defineCacheKeyGenerator?: Define;
}): void {
  const define = context.defineCacheKeyGenerator ?? context.experimental_defineCacheKeyGenerator;
  define?.(({ id }) => (DRILL_SUFFIX.test(withoutQuery(id)) ? false : undefined));
}

const withoutQuery = (id: string): string => id.replace(/\?.*$/, '');

/** A drill that runs again has other results, though nobody changed its file. */
function forgetModules({ vite }: TestProject, files: readonly string[]): void {
  for (const { moduleGraph } of Object.values(vite.environments))
    for (const file of files) moduleGraph.onFileChange(file);
}
