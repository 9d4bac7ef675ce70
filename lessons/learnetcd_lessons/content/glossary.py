"""The glossary of the lessons and the book. The screen shows the same one."""

from __future__ import annotations

from learnetcd.session.controller.glossary import GLOSSARY

__all__ = ["GLOSSARY"]
