"""What a card can show besides its words: a picture or a listing.

| topic | modules, in reading order |
|---|---|
| an image, from a lecturer's file or from code | `image` `listing` |
| the pictures that a chapter's cells draw | `chapter_figures` |
| the image for a line of a lecture | `loading` |
"""
