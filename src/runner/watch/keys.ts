// Handles key presses in `watch`.
import { spawn } from 'node:child_process';

interface Key {
  readonly what: string;
  readonly press: () => void;
}

const CTRL_C = '\u0003';

/** Listens until disposed. */
export function followKeys(keys: Readonly<Record<string, Key>>) {
  const { stdin } = process;
  const setRaw = (isRaw: boolean): void => {
    if (stdin.isTTY) stdin.setRawMode(isRaw);
  };
  let isInShell = false;
  const onData = (typed: Buffer): void => {
    if (isInShell) return;
    for (const key of typed.toString()) {
      if (key === CTRL_C) process.kill(process.pid, 'SIGINT');
      else if (key === '?' || key === 'h') help();
      else keys[key]?.press();
    }
  };
  const help = (): void =>
    console.log(
      Object.entries(keys)
        .map(([key, { what }]) => `${key} ${what}`)
        .join(', '),
    );
  stdin.on('data', onData);
  setRaw(true);
  help();
  return {
    /** Gives the terminal to the command until that ends. */
    openShell(command: string): void {
      isInShell = true;
      stdin.pause();
      setRaw(false);
      console.log(command);
      const back = (): void => {
        isInShell = false;
        setRaw(true);
        stdin.resume();
      };
      spawn('sh', ['-c', command], { stdio: 'inherit' }).on('error', back).on('close', back);
    },
    [Symbol.dispose](): void {
      stdin.off('data', onData);
      setRaw(false);
      stdin.pause();
    },
  };
}
