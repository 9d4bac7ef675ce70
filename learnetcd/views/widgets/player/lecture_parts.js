// What a lecture's pages use of the player. `room_files.py` serves it as one module.

import { renderBlocks } from "./blocks.js";
import { codeHeading } from "./code.js";
import { isShortcut } from "./keys.js";
import { SpeedControl, timeOf } from "./playback.js";
import { button } from "./shapes.js";
import { Stage } from "./stage.js";

export default { button, codeHeading, isShortcut, renderBlocks, SpeedControl, Stage, timeOf };
