"""What a card can show besides its words: a picture or a listing.

| module | contents |
|---|---|
| `image` | an image with its description, and the check of a lecturer's own file |
| `listing` | code, drawn as such an image |
| `chapter_figures` | the pictures that a chapter's cells draw, by their captions |
| `loading` | finds the image for a `figure:` or `code:` line |
"""
