// Deprecated: the released name of `node web/offline/add.mjs DIRECTORY`.

import "../web/offline/add.mjs";
