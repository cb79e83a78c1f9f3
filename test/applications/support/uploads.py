# Writes what people upload, into a folder for each day: a photo, a chart, and on every fifth day a scanned document.
import random
import sys
from pathlib import Path

from PIL import Image, ImageDraw


def drawing(size):
    picture = Image.new("RGB", size, "white")
    pen = ImageDraw.Draw(picture)
    for _ in range(40):
        centre = (random.randrange(size[0]), random.randrange(size[1]))
        pen.circle(centre, random.randrange(10, 90), fill=tuple(random.randbytes(3)))
    return picture


def photo(size):
    return Image.blend(drawing(size), Image.effect_noise(size, 40).convert("RGB"), 0.3)


random.seed(1)
for day in range(int(sys.argv[2])):
    folder = Path(sys.argv[1], str(day))
    folder.mkdir()
    photo((640, 480)).save(folder / f"photo-{day}.jpg", progressive=day % 2 == 0)
    drawing((480, 320)).save(folder / f"chart-{day}.png")
    if day % 5 == 0:
        photo((420, 594)).save(folder / f"scan-{day}.pdf")
