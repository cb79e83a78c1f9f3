// Colours for one stream. A file or a pipe gets none; for a terminal, Node.js decides by NO_COLOR, FORCE_COLOR and TERM.
import { styleText } from 'node:util';

type Style = 'bold' | 'cyan' | 'dim' | 'green' | 'red' | 'yellow';

export type Palette = Readonly<Record<Style, (text: string) => string>>;

export function createPalette(stream?: NodeJS.WriteStream): Palette {
  const paint =
    (style: Style) =>
    (text: string): string =>
      stream?.isTTY ? styleText(style, text, { stream }) : text;
  return {
    bold: paint('bold'),
    cyan: paint('cyan'),
    dim: paint('dim'),
    green: paint('green'),
    red: paint('red'),
    yellow: paint('yellow'),
  };
}
