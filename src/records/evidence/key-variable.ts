// The variable that has the signing key itself, for a container. Every command loads this module, so it imports nothing.
export const KEY_VARIABLE = 'SWARM_DRILL_SIGNING_KEY';

let taken = '';

/** Takes the key out of the environment, so that no drill and no other program inherits it. */
export function takeKeyVariable(): void {
  taken = process.env[KEY_VARIABLE] ?? '';
  Reflect.deleteProperty(process.env, KEY_VARIABLE);
}

/** Returns what `takeKeyVariable` has taken; empty if the variable was not set. */
export const keyInVariable = (): string => taken;
