// What a clone needs before it can run: its dependencies, and its sources compiled.
import { updateDist } from '../build/dist.mjs';
import { makeBase } from './head-start.mjs';
import { installDependencies } from './install.mjs';
import { StartError } from './start-error.mjs';

/**
 * @param {string} root
 * @param {string[]} args of the program
 * @param {AbortSignal} ended stops what was begun for the program
 * @throws {StartError}
 */
export const installClone = (root, args, ended) => installDependencies(root, () => makeBase(args, ended));

/** Returns where the compiled sources are. @param {string} root @throws {StartError} */
export async function compileClone(root) {
  try {
    return await updateDist();
  } catch (error) {
    const { stack, message } = /** @type {Error} */ (error);
    throw new StartError(
      `cannot compile the sources in ${root}:\n${error instanceof SyntaxError ? stack : message}`,
    );
  }
}
