"""A lecture as slides, for other presentations and for a PDF.

    learnetcd class election --slides DIR       DIR/01.svg, DIR/02.svg ... and DIR/index.html

Modules, in reading order: `deck` `boards` `ring_details` `text_block` `folder`.
The page is `page.html`, with `paging.js`.

Left out: speaker notes, the votes of a class, and animation.
"""
